orchestrator_add_test(doctor_test LABELS integration
  SOURCES doctor_test.cpp "${PROJECT_SOURCE_DIR}/tests/topology/mysql/certificates.cpp" DEPENDS orchestrator_doctor)
target_include_directories(doctor_test PRIVATE "${PROJECT_SOURCE_DIR}/tests/topology/mysql")
target_link_libraries(doctor_test PRIVATE sandbox OpenSSL::Crypto)
orchestrator_add_test(doctor_backend_test LABELS integration SOURCES backend_test.cpp DEPENDS orchestrator_doctor TIMEOUT 120)
target_link_libraries(doctor_backend_test PRIVATE sandbox orchestrator_state)
orchestrator_add_version_runs(MARIADB LONG doctor_backend_test)
