/*
 * delay MICROSECONDS DEVICE DEVICE: forwards frames between two devices and delays them in both directions. Replaces
 * netem (tc-netem(8)) on kernels without it.
 *
 * Each direction has a ring of frames. Frames that do not fit are dropped, as on a congested link.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <arpa/inet.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>

/* SLOTS holds 150 ms of full-size frames at 1 Gbit/s. */
enum { FRAME_MAX = 9232, SLOTS = 16384, BATCH = 64, TAG_AT = 12, TAG_BYTES = 4, BUFFER_BYTES = 8 << 20 };

struct slot {
  uint64_t due_us;
  uint32_t length;
  uint8_t frame[FRAME_MAX];
};

struct direction {
  int from, to;
  uint64_t head, tail;
  struct slot *slots;
};

static int fail(const char *what) {
  fprintf(stderr, "delay: %s: %s\n", what, strerror(errno));
  exit(1);
}

static uint64_t now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

static int open_device(const char *name) {
  int wire = socket(AF_PACKET, SOCK_RAW, 0);
  if (wire < 0) fail("socket");
  int yes = 1, bytes = BUFFER_BYTES;
  /* The kernel delivers VLAN tags as auxiliary data. Frames that this program sends must not be received again. */
  if (setsockopt(wire, SOL_PACKET, PACKET_AUXDATA, &yes, sizeof yes) < 0) fail("PACKET_AUXDATA");
  if (setsockopt(wire, SOL_PACKET, PACKET_IGNORE_OUTGOING, &yes, sizeof yes) < 0) fail("PACKET_IGNORE_OUTGOING");
  setsockopt(wire, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes);
  setsockopt(wire, SOL_SOCKET, SO_SNDBUFFORCE, &bytes, sizeof bytes);
  struct sockaddr_ll address = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
  address.sll_ifindex = (int)if_nametoindex(name);
  if (address.sll_ifindex == 0) fail(name);
  if (bind(wire, (struct sockaddr *)&address, sizeof address) < 0) fail("bind");
  return wire;
}

static void restore_tag(struct slot *slot, struct msghdr *message) {
  for (struct cmsghdr *one = CMSG_FIRSTHDR(message); one != NULL; one = CMSG_NXTHDR(message, one)) {
    if (one->cmsg_level != SOL_PACKET || one->cmsg_type != PACKET_AUXDATA) continue;
    struct tpacket_auxdata *beside = (struct tpacket_auxdata *)CMSG_DATA(one);
    if (!(beside->tp_status & TP_STATUS_VLAN_VALID) || slot->length < TAG_AT) return;
    uint16_t type = beside->tp_status & TP_STATUS_VLAN_TPID_VALID ? beside->tp_vlan_tpid : ETH_P_8021Q;
    uint16_t tag[2] = {htons(type), htons(beside->tp_vlan_tci)};
    memmove(slot->frame + TAG_AT + TAG_BYTES, slot->frame + TAG_AT, slot->length - TAG_AT);
    memcpy(slot->frame + TAG_AT, tag, TAG_BYTES);
    slot->length += TAG_BYTES;
  }
}

static void receive_frames(struct direction *direction, uint64_t delay_us) {
  static struct slot lost;
  for (int count = 0; count < BATCH; count++) {
    struct slot *slot = direction->head - direction->tail < SLOTS ? &direction->slots[direction->head % SLOTS] : &lost;
    uint8_t beside[CMSG_SPACE(sizeof(struct tpacket_auxdata))];
    struct iovec part = {.iov_base = slot->frame, .iov_len = FRAME_MAX - TAG_BYTES};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = beside, .msg_controllen = sizeof beside};
    ssize_t length = recvmsg(direction->from, &message, MSG_DONTWAIT);
    if (length < 0) {
      if (errno == EAGAIN || errno == EINTR || errno == ENETDOWN) return;
      fail("recvmsg");
    }
    if (slot == &lost || message.msg_flags & MSG_TRUNC) continue;
    slot->length = (uint32_t)length;
    slot->due_us = now_us() + delay_us;
    restore_tag(slot, &message);
    direction->head++;
  }
}

static uint64_t send_due_frames(struct direction *direction) {
  for (; direction->tail < direction->head; direction->tail++) {
    struct slot *slot = &direction->slots[direction->tail % SLOTS];
    if (slot->due_us > now_us()) return slot->due_us;
    (void)!send(direction->to, slot->frame, slot->length, MSG_DONTWAIT);
  }
  return 0;
}

int main(int count, char **arguments) {
  char *end = NULL;
  uint64_t delay_us = count == 4 ? strtoull(arguments[1], &end, 10) : 0;
  if (count != 4 || end == arguments[1] || *end != '\0') {
    fprintf(stderr, "usage: delay MICROSECONDS DEVICE DEVICE\n");
    return 2;
  }
  int a = open_device(arguments[2]), b = open_device(arguments[3]);
  struct direction directions[2] = {{.from = a, .to = b}, {.from = b, .to = a}};
  for (int one = 0; one < 2; one++) {
    directions[one].slots = mmap(NULL, SLOTS * sizeof(struct slot), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (directions[one].slots == MAP_FAILED) fail("mmap");
  }
  puts("ready");
  fflush(stdout);
  for (;;) {
    uint64_t next = 0;
    for (int one = 0; one < 2; one++) {
      uint64_t due = send_due_frames(&directions[one]);
      if (due != 0 && (next == 0 || due < next)) next = due;
    }
    uint64_t now = now_us();
    uint64_t wait_us = next > now ? next - now : 0;
    struct timespec wait = {.tv_sec = (time_t)(wait_us / 1000000), .tv_nsec = (long)(wait_us % 1000000) * 1000};
    struct pollfd files[2] = {{.fd = a, .events = POLLIN}, {.fd = b, .events = POLLIN}};
    if (ppoll(files, 2, next == 0 ? NULL : &wait, NULL) < 0 && errno != EINTR) fail("ppoll");
    for (int one = 0; one < 2; one++) receive_frames(&directions[one], delay_us);
  }
}
