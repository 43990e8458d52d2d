/**
 * Replays recordings of Kubernetes' controllers against Trireme's. {@code RecordedScenario} reads a
 * recording. {@code ScenarioCluster} runs an API server, the controllers, the scheduler and a
 * {@code FakeKubelet} in this process. {@code ScenarioReplay} sends the recorded requests at their
 * recorded times while a {@code Witness} watches. The recording and the observations are both
 * reduced to {@code Facts}, which are then compared.
 */
package io.trireme.server.scenarios;
