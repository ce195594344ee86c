// This library shifts the wall clock of the programs that are not written in Go, by CLOCK_SHIFT seconds. It is loaded with
// LD_PRELOAD. libfaketime would shift only some of ClickHouse's clocks, and does not survive PostgreSQL's change of user.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
#include <utime.h>

static long shift;
static int (*next_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

int clock_gettime(clockid_t clock, struct timespec *now) {
	int result = syscall(SYS_clock_gettime, clock, now);
	if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
		now->tv_sec += shift;
	return result;
}

int gettimeofday(struct timeval *now, void *zone) {
	int result = syscall(SYS_gettimeofday, now, zone);
	now->tv_sec += shift;
	return result;
}

time_t time(time_t *copy) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	if (copy)
		*copy = now.tv_sec;
	return now.tv_sec;
}

// The kernel compares a deadline with the true time. A condition does not reveal its clock, but no monotonic clock has run for 30 years.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
	struct timespec unshifted = *deadline;
	if (unshifted.tv_sec > 1000000000)
		unshifted.tv_sec -= shift;
	return next_timedwait(condition, mutex, &unshifted);
}

// Files are as old as they would be at the true time. ClickHouse keeps the age of a table in its file, and Dovecot that of a mail.
static int shifted_stat(int folder, const char *path, struct stat *info, int flags) {
	int result = syscall(SYS_newfstatat, folder, path, info, flags);
	if (result == 0) {
		info->st_atime += shift;
		info->st_mtime += shift;
		info->st_ctime += shift;
	}
	return result;
}

int stat(const char *path, struct stat *info) { return shifted_stat(AT_FDCWD, path, info, 0); }
int lstat(const char *path, struct stat *info) { return shifted_stat(AT_FDCWD, path, info, AT_SYMLINK_NOFOLLOW); }
int fstat(int file, struct stat *info) { return shifted_stat(file, "", info, AT_EMPTY_PATH); }
int stat64(const char *path, struct stat64 *info) { return stat(path, (struct stat *)info); }
int lstat64(const char *path, struct stat64 *info) { return lstat(path, (struct stat *)info); }
int fstat64(int file, struct stat64 *info) { return fstat(file, (struct stat *)info); }
int __xstat(int version, const char *path, struct stat *info) { return stat(path, info); }
int __xstat64(int version, const char *path, struct stat *info) { return stat(path, info); }

int utime(const char *path, const struct utimbuf *times) {
	if (!times)
		return utimes(path, NULL);
	return utimes(path, (struct timeval[]){{times->actime - shift, 0}, {times->modtime - shift, 0}});
}

// ClickHouse bypasses the C library and calls the kernel's clock_gettime in the vDSO, so this makes that function jump to ours.
static void redirect_vdso(void) {
	void *from = dlsym(dlopen("linux-vdso.so.1", RTLD_LAZY | RTLD_NOLOAD), "__vdso_clock_gettime"), *to = clock_gettime;
	unsigned char jump[] = {0x48, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xe0}; // x86-64: mov rax, to; jmp rax
	memcpy(jump + 2, &to, sizeof to);
	int memory = open("/proc/self/mem", O_WRONLY);
	if (pwrite(memory, jump, sizeof jump, (off_t)from) != sizeof jump) {
		perror("shifting ClickHouse's clock");
		exit(1);
	}
	close(memory);
}

__attribute__((constructor)) static void start(void) {
	const char *seconds = getenv("CLOCK_SHIFT");
	shift = seconds ? atol(seconds) : 0;
	next_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
	if (getenv("WEDSYNC_EMBEDDED_ENGINE")) // see analytics/embedded; in other Go programs, the shift would count twice
		redirect_vdso();
}
