@"%~dp0..\..\kafka-broker.exe" log-dirs %*
