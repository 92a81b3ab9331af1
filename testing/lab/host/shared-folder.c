/*
 * An LD_PRELOAD library that makes libvirtd treat the hosts' shared folder as an NFS mount.
 *
 * libvirt migrates a VM with a disk file only if statfs(2) reports a network file system. The lab's hosts share a
 * folder of one machine, which also works without an NFS client in the kernel.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <string.h>
#include <sys/vfs.h>

static const char SHARED[] = "/srv/vms";
enum { NFS_SUPER_MAGIC = 0x6969 }; /* linux/magic.h */

#define AS_NFS(NAME, TYPE)                                                                                \
  int NAME(const char *path, TYPE *found) {                                                               \
    static int (*real)(const char *, TYPE *);                                                             \
    if (real == NULL) real = (int (*)(const char *, TYPE *))dlsym(RTLD_NEXT, #NAME);                      \
    int result = real(path, found);                                                                       \
    if (result == 0 && strncmp(path, SHARED, sizeof SHARED - 1) == 0) found->f_type = NFS_SUPER_MAGIC;    \
    return result;                                                                                        \
  }

AS_NFS(statfs, struct statfs)
AS_NFS(statfs64, struct statfs64)
