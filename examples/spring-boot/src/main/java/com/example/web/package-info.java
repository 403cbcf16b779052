/** A Spring Boot application that calls the bank. */
@NullMarked
package com.example.web;

import org.jspecify.annotations.NullMarked;
