/**
 * The StatefulSet controller: pods with stable names, ordinals and their own volumes. {@link
 * StatefulSetPlan} decides the action for each pod, and {@link StatefulSetStatusPlan} computes the
 * status. Both are pure. {@code StatefulSetLoop} claims pods, maintains the template history and
 * executes the plans. Names are derived from ordinals, so nothing is created twice. The garbage
 * collector deletes unused claims through their owner references, and the volume controller binds
 * claims.
 */
package io.trireme.controllers.statefulset;
