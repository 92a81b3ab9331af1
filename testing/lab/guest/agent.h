/*
 * A minimal QEMU guest agent (qemu-ga-ref): guest-sync, guest-sync-delimited, guest-ping and guest-get-time. It
 * exchanges one JSON object per line over a virtio port. In a guest without that port the thread ends.
 */
#ifndef AGENT_H
#define AGENT_H
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const char AGENT_PORTS[] = "/sys/class/virtio-ports";

static int open_agent_port(void) {
  DIR *ports = opendir(AGENT_PORTS);
  struct dirent *entry;
  int port = -1;
  while (port < 0 && ports != NULL && (entry = readdir(ports)) != NULL) {
    char path[512], name[64] = {0};
    snprintf(path, sizeof path, "%s/%s/name", AGENT_PORTS, entry->d_name);
    int file = open(path, O_RDONLY);
    if (file < 0) continue;
    ssize_t got = read(file, name, sizeof name - 1);
    close(file);
    snprintf(path, sizeof path, "/dev/%s", entry->d_name);
    if (got > 0 && strncmp(name, "org.qemu.guest_agent.0", 22) == 0) port = open(path, O_RDWR);
  }
  if (ports != NULL) closedir(ports);
  return port;
}

static void answer_host(int port, const char *request) {
  char line[160];
  const char *id = strstr(request, "\"id\"");
  const char *delimiter = strstr(request, "guest-sync-delimited") != NULL ? "\xff" : "";
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (strstr(request, "guest-sync") != NULL && id != NULL)
    snprintf(line, sizeof line, "%s{\"return\":%lld}\n", delimiter, strtoll(strchr(id, ':') + 1, NULL, 10));
  else if (strstr(request, "guest-ping") != NULL)
    snprintf(line, sizeof line, "{\"return\":{}}\n");
  else if (strstr(request, "guest-get-time") != NULL)
    snprintf(line, sizeof line, "{\"return\":%lld}\n", (long long)now.tv_sec * 1000000000 + now.tv_nsec);
  else
    snprintf(line, sizeof line, "{\"error\":{\"class\":\"CommandNotFound\",\"desc\":\"there is no such command\"}}\n");
  if (write(port, line, strlen(line)) < 0) perror("agent");
}

static void *agent(void *unused) {
  (void)unused;
  char request[1024];
  size_t length = 0;
  int port = open_agent_port();
  while (port >= 0) {
    /* read() returns 0 while the host has not opened its end of the port. */
    ssize_t got = read(port, request + length, sizeof request - 1 - length);
    if (got <= 0) {
      usleep(100000);
      continue;
    }
    length += (size_t)got;
    request[length] = 0;
    for (char *end; (end = strchr(request, '\n')) != NULL;) {
      *end = 0;
      answer_host(port, request);
      length -= (size_t)(end + 1 - request);
      memmove(request, end + 1, length + 1);
    }
    if (length == sizeof request - 1) length = 0;
  }
  return NULL;
}
#endif
