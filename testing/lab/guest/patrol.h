/*
 * The memory patrol checks and rewrites the working set, the first pages of a buffer, at a fixed rate. The other pages
 * are written once and checked on request.
 *
 * The expected generation of a page is the number of the patrol round, which is stored outside the page. Without this
 * comparison, a page whose last write was lost in a migration would look valid.
 *
 * guest.c includes this file after `status` and `say`.
 */
enum {
  PATROL_SLICE_MS = 20,
  /* Each wake-up of an emulated guest costs processor time, so a patrol of up to 1 MiB/s wakes up less often. */
  PATROL_QUIET_SLICE_MS = 250,
  PATROL_ANSWER_MS = 60000,
  PATROL_POLL_MS = 5,
  PATROL_FLUSH_PAGES = 256,
  MAX_BUFFER_MIB = 65536,
  MAX_RATE_MIBPS = 65536,
};

struct page {
  uint64_t index, generation, checksum, body[PAGE_WORDS - 3];
};
_Static_assert(sizeof(struct page) == PAGE, "a patrol page is a memory page");

/* The increment of SplitMix64 (Steele, Lea, Flood 2014). Every word of a page changes from round to round. */
static const uint64_t GOLDEN = 0x9e3779b97f4a7c15u;

static uint64_t page_checksum(const struct page *page) {
  uint64_t sum = page->index * GOLDEN ^ page->generation;
  for (size_t i = 0; i < PAGE_WORDS - 3; i++) sum = (sum << 5 | sum >> 59) + page->body[i];
  return sum;
}

static void rewrite_page(struct page *page, uint64_t index, uint64_t generation) {
  uint64_t word = (index << 32 ^ generation) * GOLDEN;
  page->index = index;
  page->generation = generation;
  for (size_t i = 0; i < PAGE_WORDS - 3; i++) page->body[i] = word += GOLDEN;
  page->checksum = page_checksum(page);
}

static bool page_is_intact(const struct page *page, uint64_t index, uint64_t generation) {
  return page->index == index && page->generation == generation && page->checksum == page_checksum(page);
}

struct load {
  uint64_t buffer_mib, working_set_mib, rate_mibps;
};

/* The pending request to the patrol thread. The requester holds the lock until `answered` reaches `asked`. */
static struct {
  pthread_mutex_t lock;
  struct load load;
  bool is_verification;
  _Atomic uint64_t asked, answered;
} patrol_request = {.lock = PTHREAD_MUTEX_INITIALIZER};

struct buffer {
  struct page *pages;
  uint64_t count, working_set; /* in pages */
  uint64_t next, round;        /* position in the working set */
};

static bool fill_buffer(struct buffer *buffer, const struct load *load) {
  if (buffer->pages != NULL) munmap(buffer->pages, buffer->count * PAGE);
  *buffer = (struct buffer){.count = load->buffer_mib * 1024 * 1024 / PAGE,
                            .working_set = load->working_set_mib * 1024 * 1024 / PAGE};
  atomic_store(&status.buffer_mib, 0);
  atomic_store(&status.working_set_mib, 0);
  if (buffer->count == 0) return true;
  void *memory = mmap(NULL, buffer->count * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) {
    say("no memory for a patrol of %llu MiB", (unsigned long long)load->buffer_mib);
    atomic_fetch_add(&status.memory_errors, 1);
    buffer->count = buffer->working_set = 0;
    return false;
  }
  buffer->pages = memory;
  for (uint64_t i = 0; i < buffer->count; i++) rewrite_page(&buffer->pages[i], i, 0);
  atomic_store(&status.buffer_mib, load->buffer_mib);
  atomic_store(&status.working_set_mib, load->working_set_mib);
  say("patrolling %llu of %llu MiB at %llu MiB/s", (unsigned long long)load->working_set_mib,
      (unsigned long long)load->buffer_mib, (unsigned long long)load->rate_mibps);
  return true;
}

static void check_page(const struct buffer *buffer, uint64_t index, uint64_t round) {
  const struct page *page = &buffer->pages[index];
  if (!page_is_intact(page, index, round)) {
    say("damaged page %llu of round %llu: it holds index %llu, round %llu", (unsigned long long)index,
        (unsigned long long)round, (unsigned long long)page->index, (unsigned long long)page->generation);
    atomic_fetch_add(&status.memory_errors, 1);
  }
  atomic_fetch_add(&status.pages_checked, 1);
}

static void check_resting_pages(const struct buffer *buffer) {
  for (uint64_t i = buffer->working_set; i < buffer->count; i++) check_page(buffer, i, 0);
}

static void patrol_one_page(struct buffer *buffer) {
  check_page(buffer, buffer->next, buffer->round);
  rewrite_page(&buffer->pages[buffer->next], buffer->next, buffer->round + 1);
  if (++buffer->next == buffer->working_set) {
    buffer->next = 0;
    buffer->round++;
  }
}

/*
 * With the memory size of host/emulator.sh, a write that races with a migration's scan for dirty pages can hide all
 * later writes to that page from QEMU, until the TLB is flushed. A guest with one process hardly ever flushes it. Linux
 * flushes the whole TLB when more than 33 pages change (tlb_single_page_flush_ceiling).
 */
static void flush_tlb(void) {
  static _Alignas(PAGE) volatile char pages[64 * PAGE];
  if (pages[0] == 0) pages[0] = pages[sizeof pages - 1] = 1;
  mprotect((void *)pages, sizeof pages, PROT_NONE);
  mprotect((void *)pages, sizeof pages, PROT_READ);
}

static void *patrol(void *unused) {
  (void)unused;
  struct buffer buffer = {0};
  /* A guest that writes nothing has no working set, so "verify" checks its whole buffer. */
  struct load load = {options.buffer_mib, options.rate_mibps == 0 ? 0 : options.buffer_mib, options.rate_mibps};
  fill_buffer(&buffer, &load);
  uint64_t done = 0, since_mark = 0;
  int64_t started = now_ms(), mark = started;
  for (;;) {
    if (atomic_load(&patrol_request.asked) != atomic_load(&patrol_request.answered)) {
      if (patrol_request.is_verification) {
        check_resting_pages(&buffer);
      } else {
        load = patrol_request.load;
        fill_buffer(&buffer, &load);
      }
      started = now_ms();
      done = 0;
      atomic_fetch_add(&patrol_request.answered, 1);
    }
    uint64_t pages_per_second = buffer.working_set == 0 ? 0 : load.rate_mibps * 1024 * 1024 / PAGE;
    uint64_t due = (uint64_t)(now_ms() - started) * pages_per_second / 1000;
    /*
     * After a pause (migration downtime, a stopped host), continue at the normal rate instead of catching up in a
     * burst.
     */
    if (due > done + pages_per_second) {
      started = now_ms();
      done = due = 0;
    }
    for (; done < due; done++, since_mark++) {
      patrol_one_page(&buffer);
      if (done % PATROL_FLUSH_PAGES == 0) flush_tlb();
    }
    flush_tlb();
    int64_t elapsed = now_ms() - mark;
    if (elapsed >= 1000) {
      atomic_store(&status.pages_per_second, since_mark * 1000 / (uint64_t)elapsed);
      mark += elapsed;
      since_mark = 0;
    }
    sleep_ms(load.rate_mibps <= 1 ? PATROL_QUIET_SLICE_MS : PATROL_SLICE_MS);
  }
  return NULL;
}

/* Changes the load, or verifies the pages outside the working set if `load` is NULL. Returns false on timeout. */
static bool ask_patrol(const struct load *load) {
  pthread_mutex_lock(&patrol_request.lock);
  patrol_request.is_verification = load == NULL;
  if (load != NULL) patrol_request.load = *load;
  uint64_t number = atomic_fetch_add(&patrol_request.asked, 1) + 1;
  int64_t deadline = now_ms() + PATROL_ANSWER_MS;
  while (atomic_load(&patrol_request.answered) != number && now_ms() < deadline) sleep_ms(PATROL_POLL_MS);
  bool is_done = atomic_load(&patrol_request.answered) == number;
  pthread_mutex_unlock(&patrol_request.lock);
  return is_done;
}
