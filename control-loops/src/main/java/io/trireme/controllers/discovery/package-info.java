/**
 * Discovery of the server's resources, for the controllers that act on all of them: namespace
 * deletion and garbage collection. {@link ApiCatalog} is pure.
 */
package io.trireme.controllers.discovery;
