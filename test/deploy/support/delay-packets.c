// Delays every packet that this network namespace sends through eth0. Not every kernel has netem.
// Usage: delay-packets MILLISECONDS
// The program creates the TUN device `delay`, and continues in the background. Route the packets to that device.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

constexpr size_t MTU = 1500;
constexpr size_t QUEUED_PACKETS_MAX = 4096;
constexpr int64_t NANOS_PER_MS = 1'000'000;
constexpr int64_t NANOS_PER_SECOND = 1'000'000'000;

struct packet {
  int64_t due;
  size_t length;
  union {
    struct iphdr header;
    char bytes[MTU];
  };
};

static struct packet queue[QUEUED_PACKETS_MAX];

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

static int open_input(void) {
  struct ifreq request = {.ifr_name = "delay", .ifr_flags = IFF_TUN | IFF_NO_PI};
  int device = open("/dev/net/tun", O_RDWR);
  if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0) err(1, "cannot create a TUN device");
  return device;
}

// The socket is bound to eth0, so the route to the TUN device does not apply to it.
static int open_output(void) {
  int output = socket(AF_INET, SOCK_RAW, IPPROTO_RAW);
  if (output < 0 || setsockopt(output, SOL_SOCKET, SO_BINDTODEVICE, "eth0", sizeof "eth0") < 0) {
    err(1, "cannot open a raw socket on eth0");
  }
  return output;
}

// A packet that cannot be sent is lost, as on a real link.
static void send_packet(int output, const struct packet *packet) {
  struct sockaddr_in target = {.sin_family = AF_INET, .sin_addr.s_addr = packet->header.daddr};
  sendto(output, packet->bytes, packet->length, MSG_DONTWAIT, (struct sockaddr *)&target, sizeof target);
}

int main(int count, char **arguments) {
  if (count != 2) errx(2, "usage: delay-packets MILLISECONDS");
  int64_t delay = atoi(arguments[1]) * NANOS_PER_MS;
  int input = open_input();
  int output = open_output();
  if (daemon(0, 0) < 0) err(1, "cannot continue in the background");

  size_t received = 0;
  size_t sent = 0;
  while (true) {
    struct packet *oldest = &queue[sent % QUEUED_PACKETS_MAX];
    bool is_empty = sent == received;
    int64_t wait = oldest->due - now();
    if (!is_empty && wait <= 0) {
      send_packet(output, oldest);
      sent++;
      continue;
    }

    bool is_full = received - sent == QUEUED_PACKETS_MAX;
    struct pollfd event = {.fd = input, .events = is_full ? 0 : POLLIN};
    struct timespec timeout = {.tv_sec = wait / NANOS_PER_SECOND, .tv_nsec = wait % NANOS_PER_SECOND};
    if (ppoll(&event, 1, is_empty ? nullptr : &timeout, nullptr) <= 0) continue;

    struct packet *newest = &queue[received % QUEUED_PACKETS_MAX];
    ssize_t length = read(input, newest->bytes, MTU);
    if (length < 0) err(1, "cannot read from the TUN device");
    if (newest->header.version != IPVERSION) continue;

    newest->length = length;
    newest->due = now() + delay;
    received++;
  }
}
