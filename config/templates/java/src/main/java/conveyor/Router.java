package conveyor;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The nodes of the router. After a failed call, all calls go to the next node. */
final class Router {
  /** The lease of three heartbeats leaves time to try the other nodes. */
  private static final int CALL_SECONDS = 3;

  /**
   * The time in which one node gets the calls. Its end cancels its streams, so that none stays with
   * a node that hangs or has no majority.
   */
  private record Turn(int index, Context.CancellableContext streams) {
    Turn(int index) {
      this(index, Context.ROOT.withCancellation());
    }
  }

  private volatile List<ManagedChannel> nodes;
  private volatile Turn current = new Turn(0);
  private volatile String token;
  private String tlsFiles;

  Router() throws IOException {
    token = Settings.readToken();
    tlsFiles = Settings.readClientFiles();
    nodes = connect();
  }

  private static List<ManagedChannel> connect() throws IOException {
    ChannelCredentials credentials = Settings.clientCredentials();
    List<ManagedChannel> channels = new ArrayList<>();
    for (String address : Settings.get("CONVEYOR_SERVER", "127.0.0.1:50051").split(",")) {
      channels.add(
          Grpc.newChannelBuilder("dns:///" + address.trim(), credentials)
              .keepAliveTime(10, TimeUnit.SECONDS)
              .disableRetry()
              .build());
    }
    return channels;
  }

  /** Returns the node of the turn, for one call with the current token. */
  private Channel nodeOf(Turn turn) {
    try {
      token = Settings.readToken();
    } catch (IOException error) {
      Log.print(error.getMessage() + "; using the previous token");
    }
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }
    return ClientInterceptors.intercept(
        nodes.get(turn.index()), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** A channel reconnects with the certificates that it was created with. */
  private void renewCertificates() {
    try {
      String files = Settings.readClientFiles();
      if (files.equals(tlsFiles)) {
        return;
      }
      List<ManagedChannel> previous = nodes;
      nodes = connect();
      tlsFiles = files;
      previous.forEach(ManagedChannel::shutdown);
    } catch (IOException | RuntimeException error) {
      Log.print(error.getMessage() + "; using the previous certificates");
    }
  }

  int size() {
    return nodes.size();
  }

  /** Sends one request and returns its response. On the wire, this is also a valid stream. */
  <I, O> O call(MethodDescriptor<I, O> method, I request) throws StatusException {
    Turn turn = current;
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    try {
      return ClientCalls.blockingV2UnaryCall(nodeOf(turn), method, options, request);
    } catch (StatusException error) {
      skip(turn);
      throw error;
    }
  }

  <I, O> Stream<I, O> open(MethodDescriptor<I, O> method) {
    Turn turn = current;
    Channel node = nodeOf(turn);
    Context previous = turn.streams().attach();
    try {
      return new Stream<>(
          ClientCalls.blockingBidiStreamingCall(node, method, CallOptions.DEFAULT), () -> skip(turn));
    } finally {
      turn.streams().detach(previous);
    }
  }

  /** Several calls can fail in one turn, and must not skip the next node too. */
  private synchronized void skip(Turn failed) {
    if (current != failed) {
      return;
    }
    current = new Turn((failed.index() + 1) % nodes.size());
    failed.streams().cancel(null);
    renewCertificates();
    // The pause between attempts to connect would grow to two minutes, which outlasts the lease.
    nodes.get(current.index()).resetConnectBackoff();
  }

  /** An open call with many requests and responses. */
  record Stream<I, O>(BlockingClientCall<I, O> call, Runnable skipNode) implements AutoCloseable {
    void send(I request) throws StatusException, InterruptedException {
      try {
        call.write(request);
      } catch (StatusException error) {
        skipNode.run();
        throw error;
      }
    }

    O receive() throws StatusException, InterruptedException {
      try {
        O response = call.read();
        if (response == null) {
          throw Status.UNAVAILABLE.withDescription("the stream has ended").asException();
        }
        return response;
      } catch (StatusException error) {
        skipNode.run();
        throw error;
      }
    }

    @Override
    public void close() {
      call.cancel("the source is stopping or starting again", null);
    }
  }
}
