@"%~dp0..\..\kafka-broker.exe" console-consumer %*
