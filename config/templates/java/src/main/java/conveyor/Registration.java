package conveyor;

import com.google.protobuf.Duration;
import conveyor_etl.common.Common.Endpoint;
import conveyor_etl.common.Common.HealthStatus;
import conveyor_etl.common.Common.ServiceIdentity;
import conveyor_etl.registry.Registry.DeregisterRequest;
import conveyor_etl.registry.Registry.HeartbeatRequest;
import conveyor_etl.registry.Registry.HeartbeatResponse;
import conveyor_etl.registry.Registry.RegisterRequest;
import conveyor_etl.registry.Registry.RouterCommand;
import conveyor_etl.registry.Registry.ServiceHealth;
import conveyor_etl.registry.ServiceRegistryGrpc;
import io.grpc.Status.Code;
import io.grpc.StatusException;
import java.io.IOException;
import java.util.Set;

/** The entry of a service in the registry. */
final class Registration {
  private static final int HEARTBEAT_SECONDS = 5;
  private static final int RETRY_MILLIS = 500;
  private static final Set<Code> REFUSALS =
      Set.of(Code.UNAUTHENTICATED, Code.PERMISSION_DENIED, Code.INVALID_ARGUMENT);

  private final Router router;
  private final ServiceIdentity identity;
  private final Endpoint endpoint;

  /** Null until the first registration. */
  private String id;

  Registration(Router router, ServiceIdentity identity, Endpoint endpoint) {
    this.router = router;
    this.identity = identity;
    this.endpoint = endpoint;
  }

  /**
   * Registers and sends heartbeats, until the service is stopped or drained. Fails if every
   * node refuses the first registration.
   */
  void keep(Stop stop) throws IOException {
    int refusals = 0;
    while (!stop.isRequested()) {
      try {
        if (id == null || !sendHeartbeat(stop)) {
          register();
        }
        stop.sleep(HEARTBEAT_SECONDS * 1000L);
      } catch (StatusException error) {
        boolean isRefused = id == null && REFUSALS.contains(error.getStatus().getCode());
        if (isRefused && ++refusals >= router.size()) {
          throw new IOException("the router refuses the registration: " + error.getMessage());
        }
        String cause = error.getCause() == null ? "" : ": " + error.getCause().getMessage();
        Log.print("a call to the router failed; trying the next node: " + error.getMessage() + cause);
        stop.sleep(RETRY_MILLIS);
      }
    }
  }

  private void register() throws StatusException {
    RegisterRequest request =
        RegisterRequest.newBuilder()
            .setIdentity(identity)
            .setEndpoint(endpoint)
            .setHeartbeatInterval(Duration.newBuilder().setSeconds(HEARTBEAT_SECONDS))
            .build();
    id = router.call(ServiceRegistryGrpc.getRegisterMethod(), request).getRegistrationId();
    Log.print(
        "registered " + identity.getName() + " at " + endpoint.getHost() + ":" + endpoint.getPort());
  }

  /** Returns false if the lease has expired. Each heartbeat has its own stream, for the timeout. */
  private boolean sendHeartbeat(Stop stop) throws StatusException {
    HeartbeatRequest request =
        HeartbeatRequest.newBuilder()
            .setServiceId(identity.getServiceId())
            .setRegistrationId(id)
            .setHealth(ServiceHealth.newBuilder().setStatus(HealthStatus.HEALTH_STATUS_HEALTHY))
            .build();
    HeartbeatResponse response = router.call(ServiceRegistryGrpc.getHeartbeatMethod(), request);
    if (response.getCommandsList().stream().anyMatch(RouterCommand::hasDrain)) {
      Log.print("the router asks this service to drain");
      stop.request();
    }
    return response.getAcknowledged();
  }

  /**
   * Returns whether a node has confirmed it. With {@code isGraceful}, the nodes start no more calls
   * but wait for those that run.
   */
  boolean deregister(boolean isGraceful) {
    if (id == null) {
      return false;
    }
    DeregisterRequest request =
        DeregisterRequest.newBuilder()
            .setServiceId(identity.getServiceId())
            .setRegistrationId(id)
            .setGraceful(isGraceful)
            .build();
    for (int attempt = 0; attempt < router.size(); attempt++) {
      try {
        router.call(ServiceRegistryGrpc.getDeregisterMethod(), request);
        return true;
      } catch (StatusException error) {
        if (error.getStatus().getCode() == Code.NOT_FOUND) {
          return true;
        }
        Log.print("cannot deregister: " + error.getMessage());
      }
    }
    return false;
  }
}
