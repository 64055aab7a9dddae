import "../styles/base.css";
import "../styles/components.css";
