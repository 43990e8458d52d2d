/** The generator of the checked-in schema tables. It is not shipped. */
package io.trireme.api.schema.tables;
