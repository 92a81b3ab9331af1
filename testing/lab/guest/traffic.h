/*
 * Sends a limited number of packets and counts the replies. Requests:
 *
 *   ping ADDRESS COUNT INTERVAL_MS
 *   udp ADDRESS PORT COUNT BYTES INTERVAL_MS
 *
 * ADDRESS is an IPv4 or IPv6 address. A packet leaves every INTERVAL_MS, also while replies are missing, so that an
 * outage appears as lost packets. Replies to the last packet are accepted for one second. Further replies to the same
 * packet count as duplicates.
 *
 * The result is one JSON line: {"sent":N,"received":N,"duplicates":N} or {"error":"…"}.
 */
#ifndef TRAFFIC_H
#define TRAFFIC_H
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
  TRAFFIC_REQUEST = 128,
  TRAFFIC_ANSWER = 160,
  TRAFFIC_COUNT_MAX = 60000, /* below 2^16, the range of a sequence number */
  TRAFFIC_TIME_MAX_MS = 120000,
  TRAFFIC_BYTES_MIN = 8, /* room for identifier and sequence number */
  TRAFFIC_BYTES_MAX = 1472, /* fills an Ethernet frame: 1500 less the headers of IPv4 and UDP */
  TRAFFIC_BYTES6_MAX = 1452,
  TRAFFIC_LAST_REPLY_MS = 1000,
  PING_BYTES = 56, /* default of ping(8) */
};

struct traffic {
  bool is_ping;
  int family;
  union {
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  } target;
  unsigned count, bytes, interval_ms;
  int socket_;
  uint16_t identifier;
  unsigned sent, received, duplicates;
  bool *answered;
};

static int64_t traffic_now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static bool is_traffic(const char *request) {
  return strncmp(request, "ping ", 5) == 0 || strncmp(request, "udp ", 4) == 0;
}

static const char *read_traffic(const char *request, struct traffic *traffic) {
  char address[INET6_ADDRSTRLEN] = "";
  unsigned port = 0;
  *traffic = (struct traffic){.bytes = PING_BYTES, .socket_ = -1};
  traffic->is_ping =
      sscanf(request, "ping %45s %u %u", address, &traffic->count, &traffic->interval_ms) == 3;
  if (!traffic->is_ping && sscanf(request, "udp %45s %u %u %u %u", address, &port, &traffic->count, &traffic->bytes,
                                  &traffic->interval_ms) != 5)
    return "say: ping ADDRESS COUNT INTERVAL_MS, or: udp ADDRESS PORT COUNT BYTES INTERVAL_MS";
  traffic->family = strchr(address, ':') == NULL ? AF_INET : AF_INET6;
  if (traffic->family == AF_INET) {
    traffic->target.v4 = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    if (inet_pton(AF_INET, address, &traffic->target.v4.sin_addr) != 1) return "that is no IPv4 address";
  } else {
    traffic->target.v6 = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port)};
    if (inet_pton(AF_INET6, address, &traffic->target.v6.sin6_addr) != 1) return "that is no IPv6 address";
  }
  if (!traffic->is_ping && (port < 1 || port > 65535)) return "the port must be 1 to 65535";
  if (traffic->count < 1 || traffic->count > TRAFFIC_COUNT_MAX) return "the count must be 1 to 60000";
  if (traffic->bytes < TRAFFIC_BYTES_MIN || traffic->bytes > TRAFFIC_BYTES_MAX) return "the bytes must be 8 to 1472";
  if (traffic->family == AF_INET6 && traffic->bytes > TRAFFIC_BYTES6_MAX) return "by IPv6 the bytes must be 8 to 1452";
  if (traffic->interval_ms < 1 || (uint64_t)traffic->interval_ms * traffic->count > TRAFFIC_TIME_MAX_MS)
    return "the interval must be 1 ms or more, and the whole at most two minutes";
  return NULL;
}

/* RFC 1071. */
static uint16_t internet_checksum(const uint8_t *bytes, size_t length) {
  uint32_t sum = 0;
  for (size_t i = 0; i < length; i++) sum += (uint32_t)bytes[i] << (i % 2 == 0 ? 8 : 0);
  while (sum >> 16) sum = (sum & 0xffff) + (sum >> 16);
  return htons((uint16_t)~sum);
}

static socklen_t target_length(const struct traffic *traffic) {
  return traffic->family == AF_INET ? sizeof traffic->target.v4 : sizeof traffic->target.v6;
}

static bool is_target(const struct traffic *traffic, const struct sockaddr_storage *from) {
  if (from->ss_family != traffic->family) return false;
  if (traffic->family == AF_INET)
    return ((const struct sockaddr_in *)from)->sin_addr.s_addr == traffic->target.v4.sin_addr.s_addr;
  return IN6_ARE_ADDR_EQUAL(&((const struct sockaddr_in6 *)from)->sin6_addr, &traffic->target.v6.sin6_addr);
}

static void send_packet(struct traffic *traffic) {
  uint8_t packet[sizeof(struct icmphdr) + TRAFFIC_BYTES_MAX] = {0};
  uint16_t sequence = (uint16_t)traffic->sent;
  size_t length = traffic->bytes;
  if (traffic->is_ping) {
    /* The ICMPv6 echo header differs only in its type (RFC 4443, 4.1). The kernel fills in the ICMPv6 checksum. */
    struct icmphdr *header = (struct icmphdr *)packet;
    length += sizeof *header;
    header->type = traffic->family == AF_INET ? ICMP_ECHO : ICMP6_ECHO_REQUEST;
    header->un.echo.id = htons(traffic->identifier);
    header->un.echo.sequence = htons(sequence);
    header->checksum = internet_checksum(packet, length);
  } else {
    memcpy(packet, &traffic->identifier, sizeof traffic->identifier);
    memcpy(packet + sizeof traffic->identifier, &sequence, sizeof sequence);
  }
  /* Packets that cannot be sent (no route, no ARP reply, port closed) count as sent and unanswered. */
  sendto(traffic->socket_, packet, length, 0, (struct sockaddr *)&traffic->target, target_length(traffic));
  traffic->sent++;
}

static void count_reply(struct traffic *traffic) {
  uint8_t packet[2048];
  struct sockaddr_storage from;
  socklen_t from_length = sizeof from;
  ssize_t got = recvfrom(traffic->socket_, packet, sizeof packet, MSG_DONTWAIT, (struct sockaddr *)&from, &from_length);
  if (got < 0 || !is_target(traffic, &from)) return;
  uint16_t identifier, sequence;
  if (traffic->is_ping) {
    /* Raw sockets deliver the IPv4 header but not the IPv6 header. */
    size_t header_length = traffic->family == AF_INET ? (size_t)(packet[0] & 0xf) * 4 : 0;
    if ((size_t)got < header_length + sizeof(struct icmphdr)) return;
    struct icmphdr header;
    memcpy(&header, packet + header_length, sizeof header);
    if (header.type != (traffic->family == AF_INET ? ICMP_ECHOREPLY : ICMP6_ECHO_REPLY)) return;
    identifier = ntohs(header.un.echo.id);
    sequence = ntohs(header.un.echo.sequence);
  } else {
    if ((size_t)got < sizeof identifier + sizeof sequence) return;
    memcpy(&identifier, packet, sizeof identifier);
    memcpy(&sequence, packet + sizeof identifier, sizeof sequence);
  }
  if (identifier != traffic->identifier || sequence >= traffic->sent) return;
  if (traffic->answered[sequence]) {
    traffic->duplicates++;
    return;
  }
  traffic->answered[sequence] = true;
  traffic->received++;
}

static void collect_until(struct traffic *traffic, int64_t deadline_ms) {
  struct pollfd watched = {.fd = traffic->socket_, .events = POLLIN};
  while (traffic->received < traffic->sent || traffic->sent < traffic->count) {
    int64_t left_ms = deadline_ms - traffic_now_ms();
    if (left_ms <= 0) return;
    if (poll(&watched, 1, (int)left_ms) > 0) count_reply(traffic);
  }
}

static const char *run_traffic(struct traffic *traffic) {
  static _Atomic uint16_t last_identifier;
  traffic->identifier = (uint16_t)(getpid() + 256 * ++last_identifier);
  int echo = traffic->family == AF_INET ? IPPROTO_ICMP : IPPROTO_ICMPV6;
  traffic->socket_ = traffic->is_ping ? socket(traffic->family, SOCK_RAW | SOCK_CLOEXEC, echo)
                                      : socket(traffic->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  traffic->answered = calloc(traffic->count, sizeof *traffic->answered);
  if (traffic->socket_ < 0 || traffic->answered == NULL) return strerror(errno);
  int64_t started = traffic_now_ms();
  for (unsigned i = 0; i < traffic->count; i++) {
    send_packet(traffic);
    if (i + 1 < traffic->count) collect_until(traffic, started + (int64_t)(i + 1) * traffic->interval_ms);
  }
  collect_until(traffic, traffic_now_ms() + TRAFFIC_LAST_REPLY_MS);
  return NULL;
}

static void traffic_answer(const char *request, char *line, size_t size) {
  struct traffic traffic;
  const char *wrong = read_traffic(request, &traffic);
  if (wrong == NULL) wrong = run_traffic(&traffic);
  if (wrong != NULL) snprintf(line, size, "{\"error\":\"%s\"}\n", wrong);
  else snprintf(line, size, "{\"sent\":%u,\"received\":%u,\"duplicates\":%u}\n", traffic.sent, traffic.received,
                traffic.duplicates);
  if (traffic.socket_ >= 0) close(traffic.socket_);
  free(traffic.answered);
}

static int print_traffic(int count, char **words) {
  char request[TRAFFIC_REQUEST] = "", line[TRAFFIC_ANSWER];
  for (int i = 0; i < count; i++) {
    strncat(request, words[i], sizeof request - strlen(request) - 1);
    strncat(request, " ", sizeof request - strlen(request) - 1);
  }
  traffic_answer(request, line, sizeof line);
  fputs(line, stdout);
  return strncmp(line, "{\"error", 7) == 0 ? 2 : 0;
}
#endif
