/** Positions in a cluster's history, as servers, archives and agents exchange them. Pure. */
package io.trireme.api.timeline;
