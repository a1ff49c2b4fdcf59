import com.google.gson.JsonObject;
import conveyor.Conveyor;

// System.out would hide a failed write, and replace characters that the locale lacks.
final OutputStream out = new FileOutputStream(FileDescriptor.out);

void write(List<JsonObject> orders) throws IOException {
  for (JsonObject order : orders) {
    out.write((Conveyor.toJson(order) + "\n").getBytes(StandardCharsets.UTF_8));
  }
}

void main() {
  Conveyor.runSink("{{name}}", JsonObject.class, this::write);
}
