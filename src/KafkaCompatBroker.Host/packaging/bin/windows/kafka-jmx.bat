@"%~dp0..\..\kafka-broker.exe" jmx %*
