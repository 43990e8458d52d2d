/**
 * Assembles the API server: wires the HTTP server, request chain, routes and registry, starts and
 * stops them, and creates the bootstrap RBAC roles.
 */
package io.trireme.apiserver.server;
