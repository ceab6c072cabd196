/*
 * Delays and counts the flushes of a process that preloads this library. SlowFlushes compiles it, and defines
 * CONTROL_FILE as the path of the file through which it sets the delay and reads the count.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#define NANOS_PER_SECOND 1000000000

static struct {
	_Atomic int64_t delay_nanos;
	_Atomic int64_t flushes;
} *control;

static int (*real_fsync)(int);

static int (*real_fdatasync)(int);

/* Ends the process after a failure, because fast flushes would silently falsify a measurement. */
__attribute__((constructor)) static void attach(void) {
	int file = open(CONTROL_FILE, O_RDWR);
	control = (file < 0) ? MAP_FAILED : mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
	if (control == MAP_FAILED) {
		perror("Cannot slow down flushes with " CONTROL_FILE);
		_exit(1);
	}
	close(file);
	real_fsync = dlsym(RTLD_NEXT, "fsync");
	real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
}

/* Sleeps until a fixed time, because PostgreSQL's processes interrupt each other with signals. */
static void delay(void) {
	struct timespec end;
	clock_gettime(CLOCK_MONOTONIC, &end);
	int64_t nanos = end.tv_nsec + control->delay_nanos;
	end.tv_sec += nanos / NANOS_PER_SECOND;
	end.tv_nsec = nanos % NANOS_PER_SECOND;
	control->flushes++;
	while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) {
	}
}

int fsync(int file) {
	delay();
	return real_fsync(file);
}

int fdatasync(int file) {
	delay();
	return real_fdatasync(file);
}
