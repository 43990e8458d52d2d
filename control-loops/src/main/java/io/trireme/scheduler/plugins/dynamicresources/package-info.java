/**
 * Dynamic resource allocation (KEP-4381): picks devices for a pod's ResourceClaims.
 *
 * <p>No device is allocated twice, because a decision sees every allocation that is or may yet be
 * stored. Those of this term are in {@link PendingWrites} until the informer shows their outcome.
 * For those of earlier terms, {@link ClaimBinder} writes only decisions whose cache had them.
 *
 * <p>The search runs on the scheduling thread within a {@link SearchBudget}. Selectors are compiled
 * on the thread of {@link SelectorCache}.
 */
package io.trireme.scheduler.plugins.dynamicresources;
