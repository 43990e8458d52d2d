/**
 * The ResourceClaim controller: generates claims from templates, and frees claims whose pods are
 * done. A generated claim's name follows from its pod's uid, so no retry creates a second one. A
 * pod counts as gone only when the API server says so.
 */
package io.trireme.controllers.resourceclaim;
