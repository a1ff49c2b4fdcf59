import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { DeadLetter } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf, RequestError } from "../../api/errors.ts";
import { CodeLines } from "../../components/code.tsx";
import { Bones } from "../../components/list.tsx";
import { setQuery } from "../../state/address.ts";
import { finishedCount } from "../../state/bulk.ts";
import { correctionOf } from "./corrections.ts";
import { DropCorrection, LetterPanel } from "./letter.tsx";
import { isAt, type LetterAddress, linkTo } from "./selection.ts";

type Props = { readonly address: LetterAddress; readonly letters: readonly DeadLetter[] };

type Loaded = { readonly letter?: DeadLetter; readonly isGone?: boolean; readonly error?: string };

/** The dead letter in the address, whether or not it is listed. No other one takes its place. */
export function OpenedLetter({ address, letters }: Props): JSX.Element {
  const listed = letters.find((letter) => isAt(letter, address));
  const [{ letter: whole, isGone, error }, setLoaded] = useState<Loaded>({});
  useEffect(() => {
    let isCurrent = true;
    void load(address).then((loaded) => isCurrent && setLoaded(loaded));
    return () => void (isCurrent = false);
  }, [listed?.failed_at, finishedCount.value]);
  // The list has only the beginning of a long payload.
  const letter = isGone ? undefined : whole ?? listed;
  useLayoutEffect(() => {
    if (letter && !isAt(letter, address)) setQuery({ stage: letter.stage_id }, { replace: true });
  }, [letter]);
  if (letter !== undefined) return <LetterPanel letter={letter} />;
  if (!isGone && error === undefined) {
    return (
      <section class="panel">
        <Bones count={3} />
      </section>
    );
  }
  const next = letters.find((other) => other !== listed);
  return <Missing address={address} error={error} next={next} />;
}

async function load(address: LetterAddress): Promise<Loaded> {
  try {
    return { letter: await call("GET /api/dead-letters/{pipeline_id}/{id}", address) };
  } catch (error) {
    const isGone = error instanceof RequestError && error.status === 404;
    return isGone ? { isGone } : { error: messageOf(error) };
  }
}

type MissingProps = Pick<Props, "address"> & {
  readonly error: string | undefined;
  readonly next: DeadLetter | undefined;
};

function Missing({ address, error, next }: MissingProps): JSX.Element {
  const correction = correctionOf(address);
  const link = useRef<HTMLAnchorElement>(null);
  useEffect(() => {
    // The buttons of the dead letter had the focus.
    if (document.activeElement === document.body) link.current?.focus({ preventScroll: true });
  }, []);
  return (
    <section class="panel">
      <header>
        <span class="muted">{error ?? `${address.id} was replayed or discarded.`}</span>
        {next && <a ref={link} class="btn push" href={linkTo(next)}>Open the oldest</a>}
        <button type="button" class="btn narrow" onClick={() => setQuery({ id: undefined })}>
          Back to the list
        </button>
      </header>
      {correction !== undefined && (
        <div class="body">
          <h3>Your correction was not replayed</h3>
          <CodeLines text={correction} />
          <DropCorrection letter={address} />
        </div>
      )}
    </section>
  );
}
