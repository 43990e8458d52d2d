/**
 * Code shared by the Service and endpoint controllers: a pod's state as an endpoint, the Services
 * that a pod change affects, the time of that change, and comparing and writing EndpointSlices.
 * Everything except {@link ServiceWakeups} and {@link ManagedSlices} is pure. Each controller
 * decides its own endpoints.
 */
package io.trireme.controllers.service;
