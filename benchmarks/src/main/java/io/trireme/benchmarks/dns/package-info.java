/** The cluster DNS beside CoreDNS: both follow one API server and get the same queries in turn. */
package io.trireme.benchmarks.dns;
