/** Polling and retrying with a deadline, on the caller's thread and the monotonic clock. */
package io.trireme.config.wait;
