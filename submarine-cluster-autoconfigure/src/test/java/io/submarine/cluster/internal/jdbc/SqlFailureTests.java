package io.submarine.cluster.internal.jdbc;

import java.sql.SQLException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class SqlFailureTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					1175 | HY000 | You are using safe update mode                   | Check the log and the settings of the database.
					1226 | 42000 | User has exceeded the max_questions resource     | Check the log and the settings of the database.
					1226 | 42000 | User has exceeded max_user_connections resource  | maximum-pool-size
					1153 | 08S01 | Got a packet bigger than allowed                 | max_allowed_packet
					1205 | HY000 | Lock wait timeout exceeded                       | another session has locked the tables
					0    | 40P01 | deadlock detected                                | another session has locked the tables
					""")
	void adviceFitsTheError(int code, String state, String message, String advice) {
		assertThat(SqlFailure.of(new SQLException(message, state, code)).remedy(Schema.FILES, false)).contains(advice);
	}

}
