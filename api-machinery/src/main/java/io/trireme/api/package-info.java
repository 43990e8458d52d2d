/**
 * Identifiers of the resource model: groups, versions, kinds and resources. The subpackages hold
 * the parts of the API that need no I/O: schemas, patches, selectors and codecs. This module uses
 * no thread, clock or random number.
 */
package io.trireme.api;
