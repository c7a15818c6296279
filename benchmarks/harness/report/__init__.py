"""Tables, charts and the page, made from stored results alone."""
