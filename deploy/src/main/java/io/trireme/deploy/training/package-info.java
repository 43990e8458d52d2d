/** The workload under which {@code build/train} records a server's method profiles. */
package io.trireme.deploy.training;
