/** The decoding of files that people edit. */
package io.trireme.common.text;
