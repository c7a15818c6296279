@"%~dp0..\..\kafka-broker.exe" console-producer %*
