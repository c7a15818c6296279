@"%~dp0..\..\kafka-broker.exe" client-metrics %*
