package conveyor;

import java.util.List;
import java.util.function.Consumer;

/**
 * Connects a function to the router. You need not change this package.
 *
 * <p>It registers the service, renews its lease with heartbeats, answers health checks, and
 * finishes its work before it ends the process. Environment variables:
 *
 * <pre>
 * CONVEYOR_SERVER   nodes of the router, separated by commas; the default is 127.0.0.1:50051
 * CONVEYOR_TOKEN    token, if the router requires one
 * CONVEYOR_TOKEN_FILE or a file with it, which is read for each call
 * CONVEYOR_TLS__CA, CONVEYOR_TLS__CERT, CONVEYOR_TLS__KEY   files, if the router uses TLS
 * SERVICE_ADDR      where the router reaches this service; the default is 127.0.0.1 with a free port
 * SERVICE_TLS__CERT, SERVICE_TLS__KEY   files, to serve with TLS
 * SERVICE_TLS__CA   file, to accept only callers with a certificate of this authority
 * </pre>
 */
public final class Conveyor {
  private Conveyor() {}

  /**
   * Gets the JSON payload of a record. Returns the new one, a list of them, or null to drop the
   * record. An exception makes the record fail.
   */
  public interface Transformer<T> {
    Object transform(T payload) throws Exception;
  }

  /**
   * Gets JSON payloads, in order. After an exception they are sent again in smaller batches, so it
   * should write all of them or none.
   */
  public interface Writer<T> {
    void write(List<T> payloads) throws Exception;
  }

  /**
   * Emits the payloads that follow number {@code after}: the first one has the number {@code after
   * + 1}. It is called again after a failure, and must then emit the same payloads.
   */
  public interface Reader {
    void read(long after, Consumer<Object> emit) throws Exception;
  }

  /**
   * Says that no record is at fault, as when a database is down. The records then wait, without a
   * limit, instead of becoming dead letters.
   */
  public static final class Unavailable extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Unavailable(String message) {
      super(message);
    }
  }

  /** Gson turns each payload into a {@code type}, such as JsonObject or a record of your own. */
  public static <T> void runTransform(String name, Class<T> type, Transformer<T> transformer) {
    Service.transform(name, new TransformHandler<>(name, type, transformer)).run();
  }

  /** Gson turns each payload into a {@code type}, such as JsonObject or a record of your own. */
  public static <T> void runSink(String name, Class<T> type, Writer<T> writer) {
    Service.sink(name, new SinkHandler<>(type, writer)).run();
  }

  /** Ends when the reader returns. */
  public static void runSource(String name, Reader reader) {
    Service.source(name, new Pusher(name, reader)).run();
  }

  /** Writes a value as JSON. Numbers keep their digits, and strings every character. */
  public static String toJson(Object value) {
    return Payloads.encode(value).toStringUtf8();
  }
}
