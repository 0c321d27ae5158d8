package heartwood.lua.compiler;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;

/** The kinds of tokens. Keywords and symbols carry their source text. */
enum Token {
  AND("and"),
  BREAK("break"),
  DO("do"),
  ELSE("else"),
  ELSEIF("elseif"),
  END("end"),
  FALSE("false"),
  FOR("for"),
  FUNCTION("function"),
  IF("if"),
  IN("in"),
  LOCAL("local"),
  NIL("nil"),
  NOT("not"),
  OR("or"),
  REPEAT("repeat"),
  RETURN("return"),
  THEN("then"),
  TRUE("true"),
  UNTIL("until"),
  WHILE("while"),
  PLUS("+"),
  MINUS("-"),
  STAR("*"),
  SLASH("/"),
  PERCENT("%"),
  CARET("^"),
  HASH("#"),
  EQUAL("=="),
  NOT_EQUAL("~="),
  AT_MOST("<="),
  AT_LEAST(">="),
  LESS("<"),
  GREATER(">"),
  ASSIGN("="),
  LEFT_PAREN("("),
  RIGHT_PAREN(")"),
  LEFT_BRACE("{"),
  RIGHT_BRACE("}"),
  LEFT_BRACKET("["),
  RIGHT_BRACKET("]"),
  SEMICOLON(";"),
  COLON(":"),
  COMMA(","),
  DOT("."),
  CONCAT(".."),
  DOTS("..."),
  NUMBER("<number>"),
  NAME("<name>"),
  STRING("<string>"),
  END_OF_FILE("<eof>"),
  /** A byte that cannot start a token. The parser reports an error when it reaches it. */
  UNKNOWN("");

  static final Map<String, Token> KEYWORDS = new HashMap<>();

  static {
    EnumSet.range(AND, WHILE).forEach(token -> KEYWORDS.put(token.text, token));
  }

  final String text;

  Token(String text) {
    this.text = text;
  }
}
