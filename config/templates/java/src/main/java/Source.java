import conveyor.Conveyor;

void read(long after, Consumer<Object> emit) throws InterruptedException {
  for (long id = after + 1; ; id++) {
    emit.accept(Map.of("id", id, "net", id * 7 % 100));
    Thread.sleep(500);
  }
}

void main() {
  Conveyor.runSource("{{name}}", this::read);
}
