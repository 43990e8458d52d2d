/** The cost of informers to a program that caches many objects, and to restarting servers. */
package io.trireme.benchmarks.informer;
