/** Exponential backoff, and restarts for long-lived threads that fail. */
package io.trireme.client.retry;
