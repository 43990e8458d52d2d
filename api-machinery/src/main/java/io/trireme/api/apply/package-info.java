/**
 * Server-side apply and field ownership ({@code metadata.managedFields}), following Kubernetes'
 * structured merge. An object is a set of paths, and each manager owns some of them. An apply
 * merges the object, prunes the fields that the manager dropped, and rejects conflicts with other
 * managers. Pure: the time is passed in as text. This package does not convert between API
 * versions; field sets of other versions are used unchanged.
 */
package io.trireme.api.apply;
