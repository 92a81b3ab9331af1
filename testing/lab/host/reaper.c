/*
 * reaper COMMAND...: runs a command as child subreaper (prctl(2), PR_SET_CHILD_SUBREAPER) until its last descendant has
 * exited.
 *
 * libvirtd daemonises QEMU, so the nearest subreaper, otherwise process 1, becomes QEMU's parent. If process 1 reaps
 * orphans late (containers, small inits), libvirtd waits for the dead QEMU at the end of each migration, which adds to
 * the measured migration time.
 *
 * The reaper outlives its command, so that QEMU processes keep a parent when libvirtd is killed.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int count, char **arguments) {
  if (count < 2) {
    fprintf(stderr, "usage: reaper COMMAND...\n");
    return 2;
  }
  if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0) {
    fprintf(stderr, "reaper: PR_SET_CHILD_SUBREAPER: %s\n", strerror(errno));
    return 1;
  }
  pid_t child = fork();
  if (child < 0) {
    fprintf(stderr, "reaper: fork: %s\n", strerror(errno));
    return 1;
  }
  if (child == 0) {
    execvp(arguments[1], arguments + 1);
    fprintf(stderr, "reaper: %s: %s\n", arguments[1], strerror(errno));
    _exit(127);
  }
  for (;;) {
    if (wait(NULL) < 0 && errno == ECHILD) return 0;
  }
}
