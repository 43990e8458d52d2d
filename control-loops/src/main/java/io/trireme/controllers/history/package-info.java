/**
 * The pod template history of StatefulSets and DaemonSets, stored in ControllerRevisions that they
 * own. {@link HistoryPlan} is pure. {@link RevisionHistory} adopts, creates and deletes revisions
 * on the calling worker. A revision's name is derived from its template, so the next sync finds a
 * revision that was created just before a crash. Each controller decides which pods have which
 * revision.
 */
package io.trireme.controllers.history;
