// writer FILL COUNT: writes numbered lines until COUNT or SIGTERM, and then "end" with their number.
// writer.ts has the same rules for the content of a line.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile sig_atomic_t is_stopping;

static void stop(int number) { is_stopping = 1; }

int main(int argc, char **argv) {
  const char *fill = argv[1];
  int number = 0;
  signal(SIGTERM, stop);
  setvbuf(stderr, NULL, _IOFBF, BUFSIZ);
  while (!is_stopping && number < atoi(argv[2])) {
    number++;
    FILE *stream = number % 2 ? stdout : stderr;
    fprintf(stream, "%d \"é\"\t\\ ", number);
    // Two long lines follow each other without a pause, so that the runtime mixes their parts.
    if (number % 50 >= 48) {
      for (int bytes = 0; bytes < 100000; bytes += strlen(fill)) fputs(fill, stream);
    }
    fputc('\n', stream);
    fflush(stream);
    if (number % 10 == 0) usleep(200000);
  }
  printf("end %d\n", number);
}
