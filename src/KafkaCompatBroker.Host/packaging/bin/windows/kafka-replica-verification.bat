@"%~dp0..\..\kafka-broker.exe" replica-verification %*
