/**
 * Records core/v1 Events with client-go's rules: identical Events increment a count, similar ones
 * are aggregated, and a noisy source is rate-limited. Virtual threads write them from a bounded
 * queue.
 */
package io.trireme.client.events;
