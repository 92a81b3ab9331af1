/*
 * senders CABLE...: prints each source address that leaves this machine on one of the cables, but belongs neither to one
 * of its network cards nor to a guest. A switch with port security closes the port for such a frame.
 *
 * A guest is known by its first frame on a tap device, which this program sees before a bridge forwards it. Its address
 * is printed too, because the target of a migration may announce it before the guest has sent there. TCP is left out, so
 * that migrations are not copied to this program.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

enum { KNOWN_MAX = 4096, QUEUE_BYTES = 4 << 20 };

/* Passes the Ethernet header of each frame that is not TCP in IPv4. */
static struct sock_filter wanted[] = {
    BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 12), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 3),
    BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 23), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_TCP, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, 0),           BPF_STMT(BPF_RET | BPF_K, ETH_HLEN),
};

static uint8_t known[KNOWN_MAX][ETH_ALEN];
static size_t known_count;

static bool is_known(const uint8_t *address) {
  for (size_t i = 0; i < known_count && i < KNOWN_MAX; i++)
    if (memcmp(known[i], address, ETH_ALEN) == 0) return true;
  return false;
}

static bool is_of_card(const uint8_t *address) {
  struct ifaddrs *all;
  if (getifaddrs(&all) < 0) return true;
  bool is_found = false;
  for (struct ifaddrs *one = all; one != NULL; one = one->ifa_next)
    if (one->ifa_addr != NULL && one->ifa_addr->sa_family == AF_PACKET)
      is_found |= memcmp(((struct sockaddr_ll *)one->ifa_addr)->sll_addr, address, ETH_ALEN) == 0;
  freeifaddrs(all);
  return is_found;
}

/* A device that has vanished counts too, because a guest's tap device ends with its QEMU. */
static bool may_be_of_guest(int wire, int index) {
  struct ethtool_drvinfo info = {.cmd = ETHTOOL_GDRVINFO};
  struct ifreq request = {.ifr_data = (void *)&info};
  if (if_indextoname((unsigned)index, request.ifr_name) == NULL || ioctl(wire, SIOCETHTOOL, &request) < 0) return true;
  return strcmp(info.driver, "tun") == 0;
}

static const char *cable_of(int index, char **cables) {
  char name[IF_NAMESIZE];
  if (if_indextoname((unsigned)index, name) == NULL) return NULL;
  while (*cables != NULL && strcmp(*cables, name) != 0) cables++;
  return *cables;
}

static const char *text_of(const uint8_t *address) {
  static char text[3 * ETH_ALEN];
  snprintf(text, sizeof text, "%02x:%02x:%02x:%02x:%02x:%02x", address[0], address[1], address[2], address[3],
           address[4], address[5]);
  return text;
}

int main(int count, char **arguments) {
  int wire = socket(AF_PACKET, SOCK_RAW, htons(ETH_P_ALL)), bytes = QUEUE_BYTES;
  struct sock_fprog filter = {.len = sizeof wanted / sizeof *wanted, .filter = wanted};
  if (count < 2 || wire < 0 || setsockopt(wire, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) < 0) {
    fprintf(stderr, "senders CABLE...: %s\n", strerror(errno));
    return 1;
  }
  setsockopt(wire, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes);
  setlinebuf(stdout);
  puts("ready");
  struct ethhdr frame;
  struct sockaddr_ll from;
  socklen_t length = sizeof from;
  while (recvfrom(wire, &frame, sizeof frame, 0, (struct sockaddr *)&from, &length) >= 0 || errno == EINTR) {
    const uint8_t *source = frame.h_source;
    length = sizeof from;
    if (is_known(source)) continue;
    if (from.sll_pkttype == PACKET_OUTGOING) {
      const char *cable = cable_of(from.sll_ifindex, arguments + 1);
      if (cable == NULL) continue;
      if (!is_of_card(source)) printf("foreign %s on %s\n", text_of(source), cable);
    } else if (may_be_of_guest(wire, from.sll_ifindex)) printf("guest %s\n", text_of(source));
    else continue;
    memcpy(known[known_count++ % KNOWN_MAX], source, ETH_ALEN);
  }
  perror("senders");
  return 1;
}
