package conveyor;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;

/** Reads the environment variables. */
final class Settings {
  private Settings() {}

  static String get(String variable, String fallback) {
    String value = System.getenv(variable);
    return value == null || value.isEmpty() ? fallback : value;
  }

  /** Returns null without a token. */
  static String readToken() throws IOException {
    File file = TlsFiles.find("CONVEYOR_TOKEN_FILE");
    if (file == null) {
      return get("CONVEYOR_TOKEN", null);
    }
    String token = read(file).strip();
    if (!token.matches("[!-~]+")) {
      throw new IOException("CONVEYOR_TOKEN_FILE: the file must have one token");
    }
    return token;
  }

  /** Returns the contents of the client's TLS files, to notice a change. */
  static String readClientFiles() throws IOException {
    TlsFiles files = TlsFiles.of("CONVEYOR_TLS__");
    return read(files.ca()) + read(files.cert()) + read(files.key());
  }

  private static String read(File file) throws IOException {
    return file == null ? "" : Files.readString(file.toPath(), StandardCharsets.ISO_8859_1);
  }

  static ChannelCredentials clientCredentials() throws IOException {
    TlsFiles files = TlsFiles.of("CONVEYOR_TLS__");
    if (files.isEmpty()) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
    if (files.ca() != null) {
      tls.trustManager(files.ca());
    }
    if (files.cert() != null) {
      tls.keyManager(files.cert(), files.key());
    }
    return tls.build();
  }

  /** Returns null for a service without TLS. */
  static ServerCredentials serverCredentials() throws IOException {
    TlsFiles files = TlsFiles.of("SERVICE_TLS__");
    if (files.isEmpty()) {
      return null;
    }
    if (files.cert() == null) {
      throw new IOException("set both SERVICE_TLS__CERT and SERVICE_TLS__KEY");
    }
    TlsServerCredentials.Builder tls =
        TlsServerCredentials.newBuilder().keyManager(files.cert(), files.key());
    if (files.ca() != null) {
      tls.trustManager(files.ca()).clientAuth(TlsServerCredentials.ClientAuth.REQUIRE);
    }
    return tls.build();
  }

  private record TlsFiles(File ca, File cert, File key) {
    static TlsFiles of(String prefix) throws IOException {
      TlsFiles files = new TlsFiles(find(prefix + "CA"), find(prefix + "CERT"), find(prefix + "KEY"));
      if ((files.cert == null) != (files.key == null)) {
        throw new IOException("set both " + prefix + "CERT and " + prefix + "KEY");
      }
      return files;
    }

    private static File find(String variable) throws IOException {
      String path = get(variable, null);
      if (path != null && !new File(path).canRead()) {
        throw new IOException(variable + ": cannot read " + path);
      }
      return path == null ? null : new File(path);
    }

    boolean isEmpty() {
      return ca == null && cert == null;
    }
  }
}
