/*
 * frames DEVICE: copies ARP and GLBP frames from a network interface to standard output, and frames from standard input
 * to the interface. Two bytes with the length precede each frame. Exits at the end of the input.
 *
 * GLBP answers ARP with changing MAC addresses, which the kernel cannot do, and Node.js has no packet sockets
 * (packet(7)).
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { FRAME_MAX = 1514, LENGTH_BYTES = 2, GLBP_PORT = 3222 };

/* The filter `arp or (ip and udp dst port 3222)`, from `tcpdump -d`. */
static struct sock_filter wanted[] = {
    BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 12),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_ARP, 8, 0),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 8),
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 23),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_UDP, 0, 6),
    BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 20),
    BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, 0x1fff, 4, 0),
    BPF_STMT(BPF_LDX | BPF_B | BPF_MSH, 14),
    BPF_STMT(BPF_LD | BPF_H | BPF_IND, 16),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, GLBP_PORT, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, FRAME_MAX),
    BPF_STMT(BPF_RET | BPF_K, 0),
};

static int fail(const char *what) {
  fprintf(stderr, "frames: %s: %s\n", what, strerror(errno));
  return 1;
}

static int transfer_all(ssize_t (*step)(int, void *, size_t), int file, uint8_t *bytes, size_t count) {
  for (size_t done = 0; done < count;) {
    ssize_t moved = step(file, bytes + done, count - done);
    if (moved < 0 && errno == EINTR) continue;
    if (moved <= 0) return 0;
    done += (size_t)moved;
  }
  return 1;
}

static ssize_t write_bytes(int file, void *bytes, size_t count) { return write(file, bytes, count); }

int main(int count, char **arguments) {
  if (count != 2) {
    fprintf(stderr, "usage: frames DEVICE\n");
    return 2;
  }
  int wire = socket(AF_PACKET, SOCK_RAW, 0);
  if (wire < 0) return fail("socket");
  struct sock_fprog filter = {.len = sizeof wanted / sizeof *wanted, .filter = wanted};
  if (setsockopt(wire, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) < 0) return fail("filter");
  struct sockaddr_ll address = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
  address.sll_ifindex = (int)if_nametoindex(arguments[1]);
  if (address.sll_ifindex == 0) return fail(arguments[1]);
  /* With ETH_P_ALL, frames arrive here before the macvlan interfaces take them. */
  if (bind(wire, (struct sockaddr *)&address, sizeof address) < 0) return fail("bind");
  struct pollfd ends[] = {{.fd = STDIN_FILENO, .events = POLLIN}, {.fd = wire, .events = POLLIN}};
  uint8_t message[LENGTH_BYTES + FRAME_MAX];
  for (;;) {
    if (poll(ends, 2, -1) < 0 && errno != EINTR) return fail("poll");
    if (ends[0].revents != 0) {
      if (!transfer_all(read, STDIN_FILENO, message, LENGTH_BYTES)) return 0;
      size_t length = (size_t)message[0] << 8 | message[1];
      if (length > FRAME_MAX || !transfer_all(read, STDIN_FILENO, message + LENGTH_BYTES, length)) return 1;
      if (send(wire, message + LENGTH_BYTES, length, 0) < 0 && errno != ENETDOWN && errno != ENOBUFS) return fail("send");
    }
    if (ends[1].revents != 0) {
      struct sockaddr_ll from;
      socklen_t size = sizeof from;
      ssize_t length = recvfrom(wire, message + LENGTH_BYTES, FRAME_MAX, 0, (struct sockaddr *)&from, &size);
      if (length < 0 && errno != ENETDOWN && errno != EINTR && errno != EAGAIN) return fail("receive");
      if (length <= 0 || from.sll_pkttype == PACKET_OUTGOING) continue;
      message[0] = (uint8_t)(length >> 8);
      message[1] = (uint8_t)length;
      if (!transfer_all(write_bytes, STDOUT_FILENO, message, LENGTH_BYTES + (size_t)length)) return 0;
    }
  }
}
