import com.google.gson.JsonObject;
import conveyor.Conveyor;

Object transform(JsonObject order) {
  order.addProperty("gross", order.get("net").getAsBigDecimal().multiply(new BigDecimal("1.19")));
  return order;
}

void main() {
  Conveyor.runTransform("{{name}}", JsonObject.class, this::transform);
}
