/**
 * The wiring of the metrics server, and the routes through which Prometheus finds servers and nodes
 * and scrapes the nodes. The routes run on the requests' threads.
 */
package io.trireme.server.monitoring;
