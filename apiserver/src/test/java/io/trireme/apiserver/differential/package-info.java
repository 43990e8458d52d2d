/**
 * Differential tests of defaults, validation and warnings: seeded dry runs of generated objects of
 * every kind, compared with kube-apiserver's responses. {@code RecordedDifferentialTest} compares
 * with digests of those responses, {@code DifferentialIT} with a running kube-apiserver. {@code
 * ApplySequencesTest} and {@code ApplySequencesIT} do the same for sequences of writes by several
 * field managers. {@code DefinitionSequencesIT} compares changes of CustomResourceDefinitions.
 */
package io.trireme.apiserver.differential;
