/**
 * Discovery documents: groups and their versions in Kubernetes' order of preference, and each
 * version's resources with their verbs, subresources, short names and categories. They are built
 * only from resource definitions, so custom and built-in resources are treated alike.
 *
 * <p>Pure. Each call builds a new document. The API server caches documents and serves them by
 * hash.
 */
package io.trireme.api.discovery;
