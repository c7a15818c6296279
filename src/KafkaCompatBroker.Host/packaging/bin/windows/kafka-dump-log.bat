@"%~dp0..\..\kafka-broker.exe" dump-log %*
