/**
 * The Endpoints controller: maintains one Endpoints object for each Service with a selector, for
 * older clients that do not read EndpointSlices. The object has only addresses of the Service's
 * primary family, and at most 1,000. {@link EndpointsPlan}, {@link Subsets} and {@link Capacity}
 * are pure.
 */
package io.trireme.controllers.endpoints;
