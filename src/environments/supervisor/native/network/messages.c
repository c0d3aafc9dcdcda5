// The arguments and results of the calls that send and receive, in one form for all of them.
#include "network.h"

#include <errno.h>
#include <sys/param.h>
#include <sys/syscall.h>

int message_read(const Thread *thread, Address header, int flags, Message *message) {
  struct msghdr *fields = &message->header;
  *fields = (struct msghdr){0};
  message->flags = flags;
  message->header_address = header;
  if (header != 0) {
    if (!memory_read(thread, header, fields, sizeof *fields)) return EFAULT;
    if (fields->msg_iovlen > IOV_MAX) return EMSGSIZE;
    return vector_load(thread, (Address)fields->msg_iov, fields->msg_iovlen, &message->vector) ? 0 : EFAULT;
  }
  long number = call_number(thread);
  if (number == SYS_sendto || number == SYS_recvfrom) fields->msg_name = (void *)argument(thread, 4);
  if (number == SYS_sendto)
    fields->msg_namelen = argument(thread, 5);
  else if (fields->msg_name != NULL &&
           !memory_read(thread, argument(thread, 5), &fields->msg_namelen, sizeof(socklen_t)))
    return EFAULT;
  return vector_read(thread, &message->vector) ? 0 : EINVAL;
}

void message_finish(const Thread *thread, Message *message, struct iovec sender, int flags, struct iovec control) {
  struct msghdr *fields = &message->header;
  if (fields->msg_name != NULL) {
    memory_write(thread, (Address)fields->msg_name, sender.iov_base, MIN(sender.iov_len, fields->msg_namelen));
    fields->msg_namelen = sender.iov_len;
    if (message->header_address == 0)
      memory_write(thread, argument(thread, 5), &fields->msg_namelen, sizeof(socklen_t));
  }
  if (message->header_address == 0) return;
  bool fits = control.iov_len <= fields->msg_controllen;
  fields->msg_flags = flags | (fits ? 0 : MSG_CTRUNC);
  fields->msg_controllen = fits ? control.iov_len : 0;
  if (fields->msg_controllen > 0) memory_write(thread, (Address)fields->msg_control, control.iov_base, control.iov_len);
  memory_write(thread, message->header_address, fields, sizeof *fields);
}
