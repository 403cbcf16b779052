/** A service whose orders reach an outside system through an outbox. */
@NullMarked
package com.example.outbox;

import org.jspecify.annotations.NullMarked;
