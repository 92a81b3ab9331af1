/*
 * listen PORT COMMAND...: binds 127.0.0.1:PORT (UDP) in the machine's network namespace, then runs the command with the
 * socket.
 *
 * A socket stays in the namespace where it was opened. The SNMP agent of a switch therefore runs in the switch's
 * namespace and answers requests on the machine's loopback. The socket is passed as systemd does (sd_listen_fds(3)).
 */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FIRST_HANDED_OVER 3

static int fail(const char *what) {
  fprintf(stderr, "listen: %s: %s\n", what, strerror(errno));
  return 1;
}

int main(int count, char **arguments) {
  if (count < 3) {
    fprintf(stderr, "usage: listen PORT COMMAND...\n");
    return 2;
  }
  struct sockaddr_in address = {
      .sin_family = AF_INET,
      .sin_port = htons(atoi(arguments[1])),
      .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
  };
  int opened = socket(AF_INET, SOCK_DGRAM, 0);
  if (opened < 0) return fail("socket");
  if (bind(opened, (struct sockaddr *)&address, sizeof address) < 0) return fail(arguments[1]);
  if (opened != FIRST_HANDED_OVER && dup2(opened, FIRST_HANDED_OVER) < 0) return fail("dup2");
  char pid[16];
  snprintf(pid, sizeof pid, "%d", getpid());
  setenv("LISTEN_PID", pid, 1);
  setenv("LISTEN_FDS", "1", 1);
  execvp(arguments[2], arguments + 2);
  return fail(arguments[2]);
}
