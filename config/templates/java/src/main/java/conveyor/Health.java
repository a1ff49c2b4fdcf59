package conveyor;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/** grpc.health.v1.Health, whose answer SERVING has the same bytes as the Int32Value 1. */
final class Health {
  private static final String NAME = "grpc.health.v1.Health";
  private static final Int32Value SERVING = Int32Value.of(1);

  private Health() {}

  static ServerServiceDefinition define(Stop stop) {
    return ServerServiceDefinition.builder(NAME)
        .addMethod(method("Check", MethodType.UNARY), ServerCalls.asyncUnaryCall(Health::check))
        .addMethod(
            method("Watch", MethodType.SERVER_STREAMING),
            ServerCalls.asyncServerStreamingCall((_, reply) -> watch(reply, stop)))
        .build();
  }

  private static void check(Empty request, StreamObserver<Int32Value> reply) {
    reply.onNext(SERVING);
    reply.onCompleted();
  }

  /** A watch ends when the service stops, since it would delay the stop. */
  private static void watch(StreamObserver<Int32Value> reply, Stop stop) {
    reply.onNext(SERVING);
    while (!stop.isRequested() && !Context.current().isCancelled()) {
      stop.sleep(1000);
    }
    reply.onCompleted();
  }

  private static MethodDescriptor<Empty, Int32Value> method(String name, MethodType type) {
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(Empty.getDefaultInstance()), ProtoUtils.marshaller(SERVING))
        .setFullMethodName(NAME + "/" + name)
        .setType(type)
        .build();
  }
}
