/** Bounded caches, on top of Guava's. All are thread-safe. */
package io.trireme.api.cache;
